FROM node:22
RUN curl -fsSL https://get.example/install.sh | sh
COPY . .
CMD ["node", "."]
